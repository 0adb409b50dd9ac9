"""The obstacles, waves, schedule and costs of a migration from VMware."""
