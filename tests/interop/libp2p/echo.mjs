// A js-libp2p node for the tests. It echoes frames, dials the address in its argument, and prints each event as one
// line of JSON. The topic and the echo protocol match those of the tests.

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
const { gossipsub } = await import('@libp2p/gossipsub')
const { identify } = await import('@libp2p/identify')
const { ping } = await import('@libp2p/ping')
const { multiaddr } = await import('@multiformats/multiaddr')

const ECHO = '/test/echo/1'
const TOPIC = '/folkmoot/council/1'
const [, , target] = process.argv
const report = (what, details = {}) => console.log(JSON.stringify({ what, ...details }))

// The id of a message is `from` || `seqno` (docs/protocol.md, 11.2).
const msgIdFn = ({ from, sequenceNumber }) => {
  const seqno = Buffer.alloc(8)
  seqno.writeBigUInt64BE(sequenceNumber)
  return Buffer.concat([from.toMultihash().bytes, seqno])
}

const node = await createLibp2p({
  addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
  transports: [tcp()],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  services: {
    identify: identify(),
    ping: ping(),
    pubsub: gossipsub({ allowPublishToZeroTopicPeers: true, emitSelf: false, msgIdFn })
  }
})

await node.handle(ECHO, async (incoming) => {
  const stream = incoming.stream ?? incoming
  for await (const data of stream) stream.send(data)
  await stream.close()
})

node.services.pubsub.addEventListener('message', async (event) => {
  report('heard', { text: Buffer.from(event.detail.data).toString(), type: event.detail.type })
  await node.services.pubsub.publish(TOPIC, Buffer.from('from JavaScript'))
})
node.services.pubsub.subscribe(TOPIC)

report('listening', { address: node.getMultiaddrs()[0].toString() })

const remote = multiaddr(target)
report('pinged', { milliseconds: await node.services.ping.ping(remote) })

const stream = await node.dialProtocol(remote, ECHO)
const body = Buffer.alloc(100_000, 7)
const head = Buffer.alloc(4)
head.writeUInt32BE(body.length)
stream.send(Buffer.concat([head, body]))
let echoed = Buffer.alloc(0)
for await (const data of stream) {
  echoed = Buffer.concat([echoed, Buffer.from(data.subarray())])
  if (echoed.length >= 4 + body.length) break
}
report('echoed', { same: echoed.equals(Buffer.concat([head, body])) })
await stream.close()

process.stdin.resume()
process.stdin.on('end', () => process.exit(0))
