// An OrbitDB of events, on a Helia with only TCP on this machine, bitswap and gossipsub: no gateway, no DHT, no bootstrap node.
import { existsSync } from 'node:fs'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { bitswap } from '@helia/block-brokers'
import { gossipsub } from '@libp2p/gossipsub'
import { identify } from '@libp2p/identify'
import { tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import { createOrbitDB } from '@orbitdb/core'
import { LevelBlockstore } from 'blockstore-level'
import { createHelia } from 'helia'
import { createLibp2p } from 'libp2p'
import { obey, text } from './obey.mjs'

let blockstore, ipfs, orbitdb, db, latest, changed

async function start (folder) {
  const libp2p = await createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionManager: { inboundConnectionThreshold: Infinity }, // by default, one address can connect five times a second
    services: { identify: identify(), pubsub: gossipsub({ allowPublishToZeroTopicPeers: true }) }
  })
  blockstore = new LevelBlockstore(`${folder}/blocks`)
  await blockstore.open()
  ipfs = await createHelia({ libp2p, blockstore, blockBrokers: [bitswap()], routers: [] })
  orbitdb = await createOrbitDB({ ipfs, directory: `${folder}/orbitdb` })
}

async function follow (name) {
  db = await orbitdb.open(name)
  // With one writer, the Lamport clock of the last entry is the number of entries, and all entries before it have arrived when it is reported.
  latest = Math.max(0, ...(await db.log.heads()).map(entry => entry.clock.time))
  db.events.on('update', entry => {
    latest = Math.max(latest, entry.clock.time)
    changed?.()
  })
}

const addEntry = () => db.add(text(latest))

await obey({
  more: addEntry,
  async serve (folder, entries) {
    await start(folder)
    await follow('entries')
    while (latest < entries) await addEntry()
    return { address: db.address, peer: ipfs.libp2p.getMultiaddrs()[0].toString() }
  },
  async open (folder, remote) {
    const isKnown = existsSync(folder)
    await start(folder)
    // Heads are exchanged when a connected peer subscribes, so listen before connecting if possible.
    if (isKnown) await follow(remote.address)
    await ipfs.libp2p.dial(multiaddr(remote.peer))
    if (!isKnown) await follow(remote.address)
  },
  async until (entries) {
    while (latest < entries) await new Promise(resolve => { changed = resolve })
  },
  held: async () => (await db.all()).length,
  async close () {
    await orbitdb.stop()
    await ipfs.stop()
    await blockstore.close()
  }
})
