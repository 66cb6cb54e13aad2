"""Small rules and formats on which the nodes and their clients must agree. They are part of the contract."""
