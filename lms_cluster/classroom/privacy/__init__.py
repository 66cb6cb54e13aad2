"""The export and the erasure of a person's data. Both follow the declarations of the models."""
