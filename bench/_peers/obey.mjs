// The interface between bench/peers.py and each program in this folder: a request is one line of JSON with a command
// and its arguments, and so is the reply.
import { randomBytes } from 'node:crypto'
import { createInterface } from 'node:readline'

// Return the text of an entry. It is as long as a short comment, like the texts in the Folkmoot benchmark.
export const text = number => `${number}: ${randomBytes(30).toString('hex')} and so on.`

export async function obey (commands) {
  console.log = console.error // standard output is for answers
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, ...args] = JSON.parse(line)
    process.stdout.write(JSON.stringify(await commands[command](...args) ?? null) + '\n')
  }
  process.exit()
}
