"""The Nodes and Certification steps, and the choice of servers."""
