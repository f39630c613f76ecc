// Syncs a public council as docs/protocol.md 11.1 describes, and computes its state: node sync.mjs ADDRESS COUNCIL
import { decode, encode } from '../client/cbor.mjs'
import { Council } from '../client/council.mjs'
import { stateDigest } from '../client/digest.mjs'
import { readEnvelope } from '../client/operation.mjs'

// js-libp2p 3 needs Promise.withResolvers, which Node 20 lacks.
Promise.withResolvers ??= function () {
  let resolve, reject
  const promise = new Promise((a, b) => { resolve = a; reject = b })
  return { promise, resolve, reject }
}

const { createLibp2p } = await import('libp2p')
const { tcp } = await import('@libp2p/tcp')
const { noise } = await import('@chainsafe/libp2p-noise')
const { yamux } = await import('@chainsafe/libp2p-yamux')
const { identify } = await import('@libp2p/identify')
const { multiaddr } = await import('@multiformats/multiaddr')

const [, , address, council] = process.argv
const node = await createLibp2p({
  transports: [tcp()], connectionEncrypters: [noise()], streamMuxers: [yamux()], services: { identify: identify() }
})
const stream = await node.dialProtocol(multiaddr(address), '/folkmoot/sync/1')

const send = (message) => {
  const [head, body] = [Buffer.alloc(4), encode(message)]
  head.writeUInt32BE(body.length)
  stream.send(Buffer.concat([head, body]))
}

async function * readFrames () {
  let rest = Buffer.alloc(0)
  for await (const data of stream) {
    rest = Buffer.concat([rest, Buffer.from(data.subarray())])
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
      const end = 4 + rest.readUInt32BE()
      yield decode(rest.subarray(4, end), 655_360)
      rest = rest.subarray(end)
    }
  }
}

const frames = readFrames()
const receive = async (...expected) => {
  const { value = ['the end of the stream'] } = await frames.next()
  if (!expected.includes(value[0])) throw new Error(`${value} came in place of ${expected}`)
  return value
}

send(['hello', { version: 1, council: Buffer.from(council, 'hex'), operations: 0, first: 0, epochs: [] }])
const [, hello] = await receive('hello')
send(['all', 0, new Uint8Array()])
let replica = null
let operations = 0
for (let [kind, envelopes] = await receive('operations'); kind !== 'end'; [kind, envelopes] = await receive('operations', 'end')) {
  for (const operation of envelopes.map(readEnvelope)) {
    operations += 1
    if (replica === null) replica = new Council(operation)
    else if (replica.insert(operation).outcome !== 'inserted') throw new Error(operation.id)
  }
}
console.log(JSON.stringify({ operations, promised: Number(hello.operations), digest: Buffer.from(stateDigest(replica)).toString('hex') }))
await node.stop()
process.exit(0)
