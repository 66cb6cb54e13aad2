"""What bots keep in the cluster."""
