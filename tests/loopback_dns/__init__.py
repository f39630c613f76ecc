"""Name resolution for tests that reach a node through a gateway, a public server that forwards connections."""
