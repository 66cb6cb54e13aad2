"""Files that people send: archives, photos, previews, and the parts that students must not get."""
