"""What is recorded during a build: progress, reports and the build workbook."""
