"""`lmsctl deploy`: installs the folder of `lmsctl prepare` on its machines."""
