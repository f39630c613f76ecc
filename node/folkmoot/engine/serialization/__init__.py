"""Files and texts that people carry between computers.

These are tickets (invitations to a council), offers to add a device or a teller, applications for a seat in another
council, bundles of operations, and exports of whole logs.
"""
