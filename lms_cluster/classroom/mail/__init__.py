"""The mails that the cluster owes: notifications that nobody has seen, invitations and sign-in links."""
