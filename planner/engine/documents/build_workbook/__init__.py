"""The build workbook, an Excel file that engineers fill in on site."""
