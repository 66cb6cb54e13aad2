"""Writes e-mail and sends it through the operator's SMTP server. `classroom/mail/` decides what is owed."""
