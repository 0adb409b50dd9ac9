"""The client proposal, a document that presents an offer and its options' plans to the buyer."""
