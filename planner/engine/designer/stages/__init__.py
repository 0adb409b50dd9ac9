"""The stages of the designer. Each keeps a few assumed values in step with what it reads."""
