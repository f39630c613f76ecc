"""Verify what other councils decided, without their logs.

A council can have a *seat* in another council, its *parent*. It votes there through a *delegate*, or with an
*instruction*. An *epoch* is a numbered state of a council, signed by its *tellers*, the nodes that count its votes. A
council's *roll* lists its members. In this package, councils, ballots and texts are given by their 32-byte ids, and
people, devices, nodes and tellers by their public keys.
"""
