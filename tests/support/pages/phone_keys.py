"""Put a known key into a phone's storage."""

KEEP = """async ([name, seed]) => {
  const [{ keep }, { keyOf }] = [await import(STATIC + '/browser_storage.js'), await import(STATIC + '/key.js')];
  await keep(name, await keyOf(Uint8Array.from(seed)));
}"""
"""A script that stores the key with this seed under this name."""
