"""Imports the values that engineers enter in the build workbook (registers.xlsx) on site."""
