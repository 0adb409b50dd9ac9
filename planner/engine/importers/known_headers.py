"""English, German and French column headers that the importers recognize.

They include the headers of RVTools, PowerCLI, Get-VM, SCVMM, Azure Migrate and Live Optics, and
those common in handwritten lists. ``column_headers`` matches them ignoring case, accents, spaces
and punctuation.
"""

HOSTS = "host name, server, server name, computer, computer name, machine, machine name"
NAMES = f"name, {HOSTS}"
GERMAN_NAMES = "rechner, rechnername, maschine, bezeichnung"
FRENCH_NAMES = "nom, nom d'hote, serveur, nom du serveur, ordinateur"
SEVERAL_VMS = (
    "vms, vm names, virtual machines, servers, server names, host names, machines, "
    "virtuelle maschinen, serveurs, machines virtuelles"
)
NODES = "node, node name, host, knoten, noeud, hote, cluster node, system name"
MEMORY = (
    "memory, ram, memory size, ram size, startup memory, memory startup, startup ram, "
    "provisioned memory, configured memory, total memory, installed memory, memory assigned, "
    "assigned memory, mem, arbeitsspeicher, hauptspeicher, arbeitsspeichergrosse, memoire, "
    "memoire vive, memoire ram, vram, zugewiesener speicher, total physical memory, speicher"
)
ASSIGNED_MEMORY = (
    "memory assigned, assigned memory, zugewiesener speicher, zugewiesener arbeitsspeicher, "
    "assigned ram, ram assigned, zugewiesener ram, memoire affectee, memoire attribuee"
)
ADDRESS = (
    "address, addresses, ip address, ip addresses, ip, ips, ipv4, ipv4 address, "
    "ipv4-adresse, adresse ipv4, primary ip address, ip-adresse, ip-adressen, adresse, adressen, "
    "adresses, adresse ip, "
    "adresses ip"
)
SIZE = "size, capacity, grosse, kapazitat, taille, capacite"
VENDOR = "vendor, maker, manufacturer, make, brand, hersteller, fabricant, marque, constructeur"
MODEL = "model, product, modell, typ, modele"
SPEED = "speed, link speed, bandwidth, rate, geschwindigkeit, bandbreite, vitesse, debit"
COUNT = (
    "count, quantity, qty, how many alike, number, anzahl, menge, stuck, stuckzahl, nombre, "
    "quantite"
)
PRICE = (
    "price, unit price, price each, price per unit, net price, price excl vat, list price, preis, "
    "stuckpreis, preis pro stuck, preis je stuck, preis je server, einzelpreis, preis netto, "
    "nettopreis, preis exkl mwst, preis zzgl mwst, listenpreis, verkaufspreis, vk, vk-preis, prix, "
    "prix unitaire, prix ht, prix unitaire ht, prix net, prix de vente, prix catalogue, tarif"
)
CURRENCY = "currency, wahrung, devise, monnaie"
ARTICLE = (
    "name, server, server name, article, item, product, model, configuration, description, "
    "bezeichnung, artikel, artikelbezeichnung, produkt, position, modell, konfiguration, "
    "beschreibung, server model, servermodell, serverbezeichnung, nom, designation, produit, "
    "modele, modele de serveur, serveur"
)
CORES = (
    "total cores, cores, cpu cores, core count, cores whole server, kerne, cpu-kerne, "
    "prozessorkerne, gesamtzahl kerne, "
    "coeurs, coeurs cpu"
)
CORES_PER_SOCKET = (
    "cores per socket, cores per cpu, cores per processor, cores/cpu, cores/socket, cores p/s, "
    "kerne je sockel, kerne pro sockel, kerne pro cpu, kerne je cpu, kerne/cpu, "
    "kerne je prozessor, "
    "kerne pro prozessor, coeurs par processeur, coeurs par socket, coeurs par cpu"
)
SOCKETS = (
    "sockets, socket, cpu sockets, sockel, cpu-sockel, cpu qty, cpu quantity, cpu count, qty cpu, "
    "processor qty, processor quantity, processor count, number of cpus, number of processors, "
    "processors, cpus, cpu, prozessoren, processeurs"
)
SERIAL = "serial, serial number, service tag, asset number, seriennummer, numero de serie"
SWITCH = "switch, physical switch, switch name, commutateur"
SWITCH_PORT = "switch port, port, switchport, port du commutateur"
FIRMWARE = "firmware, firmware version, bios"
SITE = "site, location, data centre, datacenter, room, standort, rechenzentrum, raum, salle"

# Other labels for option values, as used in price lists and in other languages.
OTHER_LABELS = {
    "array": ("Storage", "Speichersystem", "Baie de stockage"),
    "day": ("Tagessatz", "Tarif journalier"),
    "licences": ("Licence", "Licenses", "Software", "Lizenz", "Lizenzen", "Logiciel"),
    "services": ("Services", "Dienstleistung", "Dienstleistungen", "Prestation", "Prestations"),
    "high": ("Hoch", "Haute", "\u00c9lev\u00e9e"),
    "medium": ("Mittel", "Moyenne"),
    "low": ("Niedrig", "Basse", "Faible"),
}


# Headers that are common in any list. They identify a header row, even if no field matches them.
COMMON_HEADERS = (
    "id, no, nr, number, ref, reference, key, item, pos, priority, prio, moscow, category, type, "
    "area, status, owner, comment, comments, note, notes, remarks, prioritat, kategorie, "
    "bemerkung, kommentar, priorite, categorie, commentaire"
)

# Header spellings by class and field, best match first. Columns that appear in no grid have their
# own keys.
SPELLINGS: dict[str, dict[str, str]] = {
    "Vm": {
        "name": f"vm, vm name, virtual machine, virtual machine name, {NAMES}, guest vm name, "
        f"guest, vm-name, virtuelle maschine, {GERMAN_NAMES}, {FRENCH_NAMES}, machine virtuelle, "
        "nom de la vm, nom de la machine, nom de la machine virtuelle, nom vm, "
        "name der virtuellen maschine, name des servers, name der vm, name label, "
        "display name, guest name, dns name, fqdn",
        "count": COUNT,
        "vcpus": "vcpus, vcpu, virtual cpus, virtual cpu, num cpu, cpu count, cpus, cpu, vcores, "
        "cores, cpu cores, core count, number of cpus, number of cores, num cpus, "
        "processor count, processors, virtual processors, processor, vkerne, kerne, cpu-kerne, "
        "prozessorkerne, prozessoren, prozessor, prozessoranzahl, anzahl cpus, anzahl kerne, "
        "anzahl prozessoren, physical cpus, physical processors, "
        "vproc, coeurs, processeurs, processeur, nombre de coeurs, nombre de processeurs, nb cpu, "
        "vcpus max, vcpus at startup, vcpus number",
        "sockets": "sockets, socket, cpu sockets, virtual sockets, num sockets, sockel, cpu-sockel",
        "cores_per_socket": f"{CORES_PER_SOCKET}, cores per vcpu, cores each, "
        "num cores per vcpu, number of cores per vcpu, num cores per socket",
        "memory_gib": "memory startup, startup memory, startspeicher, arbeitsspeicher beim start, "
        f"startup ram, memoire de demarrage, maxmem, {MEMORY}, {ASSIGNED_MEMORY}, vmem, vmemory, "
        "memory static max",
        "assigned_memory_gib": ASSIGNED_MEMORY,
        "generation": "generation, vm generation, gen",
        "configuration_version": "configuration version, vm configuration version, "
        "config version, konfigurationsversion, version de configuration",
        "priority": "priority, start priority, startup priority, ha restart priority, prioritat, "
        "startprioritat, priorite, priorite de demarrage",
        "anti_affinity": "anti-affinity group, anti-affinity, anti-affinitat, anti-affinite",
        "guest_os": "guest operating system, guest os, operating system, os, os name, guest, "
        "vm os, guest vm os, betriebssystem, gastbetriebssystem, gast-os, betriebssystem (gast), "
        "systeme d'exploitation, systeme d'exploitation invite, systeme invite, os invite, "
        "systeme, se, os according to the configuration file, os according to the vmware tools",
        "disks.size_gib": "disk, disks, disk size, disk sizes, hard disk, hard disks, hard drive, "
        "hdd, hdd size, hd, storage 1, storage 2, storage 3, storage 4, "
        "virtual disk, virtual disks, vdisk, vhd, vhdx, "
        "vhd size, vhdx size, system disk, os disk, data disk, boot disk, log disk, temp disk, "
        "swap disk, backup disk, sql disk, database disk, db disk, disk capacity, drive, "
        "drives, festplatte, festplatten, platte, platten, plattengrosse, festplattengrosse, "
        "festplattenkapazitat, "
        "systemplatte, datenplatte, logplatte, datentrager, laufwerk, lw, vmdk, lecteur, disque, "
        "disques, disque dur, "
        "disques durs, disque systeme, disque donnees, taille disque, taille du disque, "
        "taille des disques, max disk, disk max, maximum disk, disk maximum, max vhd, vhd max, "
        "maximum vhd, vhd maximum, max vhdx, vhdx max, max size, maximum size",
        "disks.count": "disk count, number of disks, num disks, total disks, anzahl festplatten, "
        "anzahl platten, nombre de disques, vhd count, vhdx count, hard disk count, drive count",
        "disks.together_gib": "storage allocated, virtual disk size, total disk capacity, "
        "total disk size, "
        "total disk, total storage, storage, storage size, provisioned storage, "
        "provisioned space, provisioned, total size, speicherplatz, plattenplatz, storage gesamt, "
        "disk space, provisioned disk space, festplattenplatz, bereitgestellter speicher, "
        "speicher, "
        "stockage, espace disque, espace de stockage, espace provisionne, espace alloue, "
        "capacity",
        "disks.name": "disk names, disk name, disk label, vhd name, vhdx name, vmdk name",
        "disks.volume": "volumes, volume, on volume, datastore, auf volume",
        "nics.name": "nic names, nic name",
        "nics.virtual_switch": "virtual switch, virtual switches, vswitch, switch name, "
        "virtueller switch, commutateur virtuel",
        "nics.vlan": "vlan, vlans, vlan id, vlan-id",
        "nics.address": ADDRESS,
        "cluster": "cluster, cluster name, nom du cluster",
        "application": "application, applikation, anwendung, vapp",
        "power": "power state, powerstate, power status, state, status, vm state, power, zustand, "
        "virtual machine state, "
        "betriebszustand, energiezustand, stromstatus, etat, etat d'alimentation, statut",
        "running": "is running",
        "template": "template, is template, vorlage",
        "datacenter": "datacenter",
        "firmware": "boot type, firmware, firmware type",
        "kind": "server type, machine type, type, servertyp, typ, art, type de serveur",
        "used_gib": "virtual disk used, storage in use, used space, in use, disks in use, "
        "used disk, disk used, used disk space, disk space used, used storage, storage used, "
        "size on disk, size on physical disk, file size, vhd file size, vhd used, "
        "consumed, belegter speicherplatz, festplatte belegt, "
        "verwendeter speicherplatz, genutzter speicherplatz, espace utilise, espace disque utilise",
        "use.cpu_percent": "cpu utilization percentage, cpu utilization, "
        "cpu average, average cpu, avg cpu, cpu avg, cpu-auslastung, utilisation cpu, "
        "cpu mittelwert, cpu durchschnitt, cpu moyenne, cpu moyen, cpu usage, cpu usage percent, "
        "cpu usage percentage, processor usage",
        "use.cpu_95_percent": "cpu 95th percentile, cpu 95, cpu p95, 95th percentile cpu",
        "use.peak_cpu_percent": "cpu peak, peak cpu, cpu maximum, max cpu, cpu max, cpu spitze, "
        "cpu spitzenlast, cpu pic, pic cpu",
        "use.memory_percent": "memory utilization percentage, memory utilization, "
        "memory average, average memory, avg memory, speicherauslastung, memory usage, "
        "memory usage percent, memory usage percentage, ram usage, ram utilization, mem usage",
        "use.memory_95_percent": "memory 95th percentile, memory 95, memory p95, "
        "95th percentile memory",
        "use.peak_memory_percent": "memory peak, peak memory, memory maximum, max memory",
        "use.iops": "disk read ops operations per second, disk write ops operations per second, "
        "disk read ops, disk write ops",
        "instance_uuid": "instance uuid",
        "mob_id": "mob id",
    },
    "Node": {
        "name": f"{NODES}, {NAMES}, {GERMAN_NAMES}, {FRENCH_NAMES}",
        "site": SITE,
        "vendor": VENDOR,
        "model": f"{MODEL}, server model, servermodell",
        "memory_gib": MEMORY,
        "processor_vendor": "processor vendor, processor maker, cpu vendor, prozessorhersteller",
        "processor_model": "processor model, processor, cpu, cpu model, prozessor, processeur",
        "processor_sockets": "sockets, cpu sockets, cpus, processors, sockel, prozessoren",
        "processor_cores_per_socket": f"{CORES_PER_SOCKET}, cores, kerne, coeurs",
        "management_address": "bmc address, bmc, idrac, ilo, ipmi, xclarity, management address, "
        "management ip, baseboard controller address",
        "processor_hardware_virtualization": "hardware virtualization enabled, "
        "hardware virtualization on, hardware virtualization",
        "processor_dep": "dep enabled, dep on, dep",
        "controller_mode": "storage controller mode, mode of the storage controller",
        "serial": SERIAL,
        "rack": "rack, cabinet, schrank, baie",
        "rack_unit": "rack unit, unit, he, hoheneinheit, position, u",
        "firmware": FIRMWARE,
        "power_watts": "power, watts, leistung, puissance",
    },
    "Hardware": {  # a team's hardware library: servers, NICs, HBAs and arrays
        "hardware": "hardware, hardware type, kind of hardware, component, device, gerat, "
        "hardwareart, hardwaretyp, komponente, materiel, type de materiel, device type, type, "
        "category, art, kategorie, categorie",
        "vendor": VENDOR,
        "model": f"{MODEL}, produkt, produit",
        "status": "status, certification, certification status, certified, zertifizierung",
        "windows_server": "windows server, certified for, windows server version, os version, "
        "zertifiziert fur, certifie pour",
        "catalog_url": "catalog url, catalog address, catalog, url, link",
        "checked_on": "checked on, checked, date, gepruft am, datum, verifie le",
        "note": "note, notes, note on certification, remark, remarks, comment, comments, "
        "bemerkung, bemerkungen, kommentar, notiz, remarque, remarques, commentaire",
        "processor_vendor": "processor vendor, processor maker, cpu vendor, prozessorhersteller",
        "processor_model": "processor model, processor, cpu, cpu model, prozessor, processeur",
        "processor_sockets": "processor sockets, sockets, cpu sockets, sockel, "
        "processor count, anzahl cpus, anzahl prozessoren, nombre de processeurs",
        "processor_cores_per_socket": f"processor cores per socket, {CORES_PER_SOCKET}",
        "height_units": "height units, height, rack units, hoheneinheiten, he, hohe",
        "power_watts": "power watts, power, watts, power draw, leistung, leistungsaufnahme, "
        "puissance, "
        "consommation",
        "speed_gbps": f"speed gbps, {SPEED}",
    },
    "ServerOffer": {
        "name": ARTICLE,
        "cores": CORES,
        "cores_per_socket": CORES_PER_SOCKET,
        "sockets": SOCKETS,
        "processor": "processor, processor model, cpu model, cpu type, prozessor, processeur, cpu",
        "memory_gib": MEMORY,
        "price": f"{PRICE}, cost, unit cost, kosten, cout",
        "currency": CURRENCY,
    },
    "ListedPrice": {  # a team's price list
        "name": ARTICLE,
        "kind": "type, kind, group, category, art, typ, gruppe, warengruppe, kategorie, groupe, "
        "categorie, famille",
        "cores": CORES,
        "memory_gib": MEMORY,
        "unit": "unit, einheit, mengeneinheit, me, unite",
        "cents": f"{PRICE}, day rate, tagessatz, tarif journalier",
        "cost_cents": "cost price, purchase price, cost, einkaufspreis, ek, ek-preis, "
        "einstandspreis, kosten, "
        "prix d'achat, cout",
        "currency": CURRENCY,
        "valid_until": "valid until, valid to, expires, expiry date, gultig bis, gultigkeit, "
        "ablaufdatum, date de validite, valable jusqu'au, valide jusqu'au",
    },
    "Nic": {
        "owner": f"{NODES}, {HOSTS}",
        "name": "nic, nic name, network adapter, adapter, adapter name, interface, interface name, "
        "name, netzwerkadapter, netzwerkkarte, carte reseau, nic port, port name, port",
        "card": "card, nic card, karte, carte",
        "port": "card port, port of the card",
        "model": f"{MODEL}, interface description, description, beschreibung",
        "speed_gbps": SPEED,
        "switch": SWITCH,
        "switch_port": SWITCH_PORT,
        "team": "team, nic team, equipe",
        "driver": "driver, driver version, treiber, pilote",
        "firmware": FIRMWARE,
    },
    "Hba": {
        "owner": f"{NODES}, {HOSTS}",
        "name": "hba, hba port, name, port name, adapter",
        "kind": "type, kind, hba type, typ",
        "port": "card port, port of the card",
        "model": MODEL,
        "speed_gbps": SPEED,
        "switch": SWITCH,
        "switch_port": SWITCH_PORT,
        "wwpn": "wwpn, wwn, port wwn, port wwpn, port address",
        "wwnn": "wwnn, node wwn, node address",
        "firmware": FIRMWARE,
    },
    "Drive": {
        "owner": f"{NODES}, {HOSTS}",
        "name": "drives, drive, disk, name, laufwerk, festplatte, disque",
        "media": "media, media type, medium, type, typ",
        "bus": "bus, bus type, interface, schnittstelle",
        "count": COUNT,
        "size_gib": f"size of one, size each, {SIZE}",
        "role": "role, usage, rolle",
    },
    "Volume": {
        "name": "volume, name, csv, lun, volume name, lun name, laufwerk, datentrager, nom",
        "array": "array, storage array, storage, speichersystem, baie",
        "size_gib": SIZE,
        "purpose": "purpose, use, usage, zweck, verwendung",
        "file_system": "file system, fs, dateisystem, systeme de fichiers",
        "lun_id": "lun id, lun number, lun-id, lun-nummer",
        "allocation_unit_kib": "allocation unit, cluster size, allocation unit size, "
        "zuordnungseinheit, taille d'unite d'allocation",
        "mirror_percent": "mirror portion, share of the mirror",
        "full_control": "full control for nodes, nodes have full control",
    },
    "StorageArray": {
        "name": "array, storage array, name, storage, speichersystem, baie, nom",
        "vendor": VENDOR,
        "model": MODEL,
        "usable_gib": "usable capacity, usable, capacity, nutzbare kapazitat, capacite utile",
        "site": SITE,
        "firmware": FIRMWARE,
    },
    "ArrayPort": {
        "owner": "array, storage array, storage, speichersystem, baie",
        "name": "port, port name, name",
        "controller": "controller, controleur",
        "switch": SWITCH,
        "switch_port": "switch port, switchport, port du commutateur",
        "address": ADDRESS,
        "wwpn": "wwpn, wwn, port wwn, port wwpn",
    },
    "Network": {
        "name": "network, network name, name, netzwerk, netzwerkname, netz, reseau, nom, "
        "description",  # NetBox stores a prefix's name in this column
        "purposes": "traffic types, carries, traffic, purpose, usage, zweck, verwendung, trafic",
        "vlan": "vlan, vlan id, vlan-id, tag, vid",
        "subnet": "subnet, cidr, prefix, prefixes, network address, subnetz, ip-netz, netz, "
        "sous-reseau",
        "gateway": "default gateway, gateway, standardgateway, passerelle, passerelle par defaut",
        "dns_servers": "dns servers, dns, dns server, dns-server, serveurs dns",
        "dns_registration": "register in dns, hosts register in dns",
        "mtu": "mtu, mtu size, jumbo frames",
    },
    "Switch": {
        "name": f"{SWITCH}, name, nom",
        "kind": "type, kind, art, typ",
        "model": MODEL,
        "site": SITE,
        "rack": "rack, cabinet, schrank, baie",
        "max_mtu": "maximum mtu, largest mtu, max mtu, mtu",
        "dcb": "data center bridging (dcb), data center bridging, dcb",
    },
    "Requirement": {
        "name": "requirement, requirements, client requirement, customer requirement, "
        "business requirement, requirement text, requirement description, requirement statement, "
        "anforderung, anforderungen, exigence, exigences, besoin, description, statement, "
        "beschreibung, title, titel, name, text",
        "said_by": "requested by, requester, requestor, raised by, stakeholder, source, "
        "gefordert von, anforderer, quelle, demande par, demandeur",
        "said_on": "date requested, requested on, request date, date raised, raised on, date, "
        "datum, gefordert am, demande le, date de la demande",
    },
    "Site": {"witness_only": "witness-only site, holds only the witness"},
    "SiteLink": {"round_trip_ms": "round-trip time, round trip, rtt, latency"},
    "NicTeam": {"kind": "type, kind, typ", "mode": "teaming mode, mode, modus"},
    "VirtualSwitch": {"uplink_vlan": "uplink vlan, vlan adapter"},
}
SPELLINGS["ListedVm"] = {  # a list that assigns VMs to applications
    "name": f"{SPELLINGS['Vm']['name']}, {SEVERAL_VMS}",
    "application": f"{SPELLINGS['Vm']['application']}, application name, applications, app, "
    "app name, business application, application group, anwendungsname, fachanwendung, "
    "nom de l'application, business service, service",
    "criticality": "criticality, business criticality, application criticality, app criticality, "
    "service criticality, criticality level, criticality rating, business impact, importance, "
    "kritikalitat, geschaftskritikalitat, wichtigkeit, criticite, criticite metier",
}
