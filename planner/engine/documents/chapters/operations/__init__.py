"""The chapters on operating and recovering the finished cluster."""
