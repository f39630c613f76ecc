// An automerge document with one change for each entry, between two repos over a WebSocket.
import { once } from 'node:events'
import { ImmutableString, Repo } from '@automerge/automerge-repo'
import { WebSocketClientAdapter, WebSocketServerAdapter } from '@automerge/automerge-repo-network-websocket'
import { NodeFSStorageAdapter } from '@automerge/automerge-repo-storage-nodefs'
import { WebSocketServer } from 'ws'
import { obey, text } from './obey.mjs'

let repo, handle

const countEntries = () => handle.doc().entries.length
// Entries are never edited, so they are immutable. A plain string would cost one operation for each character.
const addEntry = () => handle.change(doc => { doc.entries.push(new ImmutableString(text(doc.entries.length))) })

await obey({
  more: addEntry,
  async serve (folder, entries) {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
    await once(server, 'listening')
    repo = new Repo({ storage: new NodeFSStorageAdapter(folder), network: [new WebSocketServerAdapter(server)] })
    handle = repo.create({ entries: [] })
    while (countEntries() < entries) addEntry()
    await repo.flush()
    return { url: handle.url, port: server.address().port }
  },
  async open (folder, remote) {
    const adapter = new WebSocketClientAdapter(`ws://127.0.0.1:${remote.port}`)
    repo = new Repo({ storage: new NodeFSStorageAdapter(folder), network: [adapter] })
    handle = await repo.find(remote.url)
  },
  async until (entries) {
    while (countEntries() < entries) await once(handle, 'change')
    await repo.flush()
  },
  held: countEntries,
  close: () => repo.shutdown()
})
