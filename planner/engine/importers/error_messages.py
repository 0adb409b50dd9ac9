"""Error messages for files that cannot be imported, each with the cause and what to do."""

AGAIN = "Export the file again and upload it without making any changes."
AS_XLSX = "Open it in Excel, save it as “Excel Workbook (.xlsx)” and upload the new file."
AS_LIST = "Save the table as an Excel workbook (.xlsx) or a .csv file."
REMOVE_SHEETS = (
    "Upload a copy that contains only the required sheets. For RVTools, keep vInfo, vDisk, "
    "vNetwork, vPort and dvPort. For Live Optics, keep the VMs sheet."
)
KINDS = (
    "Upload an RVTools export (a workbook or .csv files), a Live Optics workbook or a list that "
    "has a column of VM names."
)

EMPTY = f"The file is empty. {AGAIN}"
TOO_LARGE = "The file exceeds the {most} MiB size limit. " + REMOVE_SHEETS
PROTECTED = (
    "The workbook is password-protected. In Excel, remove the password under File > Info > "
    "Protect Workbook > Encrypt with Password, then save the file and upload it again."
)
UNREADABLE_XLS = (
    "The file is damaged, password-protected or not a workbook. If Excel can open it, save it as "
    "“Excel Workbook (.xlsx)” without a password, and upload the new file."
)
BINARY_EXCEL = f"The file is a binary workbook (.xlsb). {AS_XLSX}"
OPEN_DOCUMENT = f"The file is an OpenDocument spreadsheet. {AS_XLSX}"
NO_WORKBOOK = "The file is an archive, not a workbook. Extract its contents before you upload them."
NO_LISTS_IN_ARCHIVE = f"The archive contains no workbooks or .csv files. {KINDS}"
EXTRACT = "Extract it, and upload only the files that describe the VMs."
PROTECTED_ARCHIVE = f"The archive is password-protected. {EXTRACT}"
DAMAGED_ARCHIVE = f"The archive is damaged or uses an unsupported compression method. {EXTRACT}"
ARCHIVE_TOO_LARGE = "The archive is too large to import ({size:,} MiB when extracted). " + EXTRACT
TOO_MANY_FILES = "The archive contains more than {most} lists. " + EXTRACT
LONG_ARCHIVE = "The lists in the archive have more than {most:,} rows in total. " + EXTRACT
INNER_ARCHIVE = "An archive within an archive is not opened. Extract it, and upload its files too."
OTHER_TYPE = "Only Excel workbooks (.xlsx or .xls) and text files can be imported."
OTHER_FILE = f"The file is not a workbook or a list in a supported format. {AS_LIST}"
MARKUP = (
    "The file contains HTML or XML, which some tools save with the extension .xls. If it is a "
    "table, open it in Excel and save it as “Excel Workbook (.xlsx)”."
)
JSON = (
    "The file contains JSON instead of a table. Upload an Excel workbook (.xlsx) or a .csv file. "
    "In PowerShell, use Export-Csv instead of ConvertTo-Json."
)
CONTROL_CHARACTER = (
    "Line {line} contains a {kind} character, so the file may be damaged. Export it again, or "
    "remove the character in a text editor."
)
CUT_OFF = f"The file is damaged or incomplete. {AGAIN}"
TOO_LARGE_UNPACKED = (
    "The workbook is too large to import ({size:,} MiB when uncompressed). " + REMOVE_SHEETS
)
FAR_CELL = (
    "Cell {cell} on the “{sheet}” sheet contains data but is far outside the table. Clear the "
    "cell or export the workbook again."
)
TOO_MANY_ROWS = (
    "The “{sheet}” sheet has more than {most:,} rows. Delete the empty rows below the table or "
    "export the workbook again."
)
ENTITIES = f"The workbook contains XML entities, which Excel does not create. {AGAIN}"
OUT_OF_MEMORY = f"The workbook requires too much memory to import. {REMOVE_SHEETS}"
NO_VMS = f"No list of VMs was found in the file. {KINDS}"
EXAMPLE = "such as Name, vCPUs, Memory (GiB) and Disks (GiB)"
NO_ROWS = "The list has headers but no rows. Add one row for each VM below the headers."
NO_HEADERS = f"The list has no header row. Add a first row that names the columns, {EXAMPLE}."
NO_NAMES = "No column of VM names was recognized. The headers are {headers}."
EMPTY_NAMES = "The column of VM names is empty."
NO_SIZES = "No column for vCPUs, memory or disk size was recognized. The headers are {headers}."
UNKNOWN_HEADERS = "No columns for names and sizes were recognized. The headers are {headers}."
RENAME = f"In your own list, use headers {EXAMPLE}."
LOW_HEADERS = (
    "The header row is row {row}, but it must be within the first {most} rows. Delete the rows "
    "above it."
)
TRANSPOSED = (
    "The list has one column per VM, but it needs one row per VM. In Excel, copy the table and use "
    "Paste Special > Transpose."
)
CONSOLE_OUTPUT = (
    "The values are aligned with spaces, as in console output, so the columns cannot be read "
    "reliably. For Hyper-V, use the import page's command under “List Hyper-V VMs with their "
    "disks”. Otherwise, separate the columns with commas or tabs."
)
OTHER_RVTOOLS_SHEET = (
    "The file looks like an RVTools sheet, but it lacks the “CPUs” or “Memory” column. Select the "
    "complete workbook or the vInfo file."
)
NUTANIX_WITHOUT_LIST = (
    "The file is a Nutanix Collector workbook, but it has no vmList sheet with VM names and sizes. "
    "Export it again with all sheets, or upload an RVTools export instead."
)
LONG_LIST = "The list has more than {most:,} rows. Split it into several files."
TWO_LISTS = (
    "The workbook contains two VM lists, on the {sheets} sheets. Save each sheet as a separate "
    "file, then select both files."
)
DETAILS_WITHOUT_VMS = (
    "The file lists {what}, but not the VMs that they belong to. Select the RVTools vInfo file as "
    "well."
)
