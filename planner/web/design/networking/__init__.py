"""The Networking and Addresses steps."""
