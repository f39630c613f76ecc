"""Lend host names to halls (the web servers of groups) that phones cannot reach directly.

A gateway is a node on a public server that does this, and relays the encrypted connections. A hall's *label* is its
subdomain under the gateway's domain, or its whole host name if the group has a domain of its own. The hall stores the
name as a *lease*.
"""
