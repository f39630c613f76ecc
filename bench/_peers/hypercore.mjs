// A hypercore with one signed append for each entry, replicated over TCP as in its README.
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import Hypercore from 'hypercore'
import { obey, text } from './obey.mjs'

let core, socket

const ignore = () => {} // the other side closes without notice

function replicate (socket, isInitiator) {
  const stream = core.replicate(isInitiator)
  stream.on('error', ignore)
  socket.on('error', ignore)
  socket.pipe(stream).pipe(socket)
}

const addEntry = () => core.append(text(core.length))

await obey({
  more: addEntry,
  async serve (folder, entries) {
    core = new Hypercore(folder)
    await core.ready()
    while (core.length < entries) await addEntry()
    const server = createServer(socket => replicate(socket, false)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return { key: core.key.toString('hex'), port: server.address().port }
  },
  async open (folder, remote) {
    core = new Hypercore(folder, Buffer.from(remote.key, 'hex'))
    await core.ready()
    replicate(socket = connect(remote.port, '127.0.0.1'), true)
  },
  until: entries => core.download({ start: 0, end: entries }).done(),
  held: () => core.count(0, core.length),
  async close () {
    socket.destroy()
    await core.close()
  }
})
