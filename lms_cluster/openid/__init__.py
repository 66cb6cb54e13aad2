"""The nodes as a client of an OpenID provider. Only a cluster with [sign_in] loads `provider` and its
libraries."""
