"""The protocols between nodes: sync, gossip, relaying, and the choice of peers to connect to.

A *peer* is another node, given by its 32-byte public key. A council is given by its 32-byte id. Its *roll* lists the
members with their nodes. An *epoch* is a numbered state of the council, signed by its *tellers*, the nodes that count
votes. A *ticket* is an invitation to a council, which names nodes that accept requests to join.
"""
