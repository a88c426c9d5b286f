// Drives graphile-worker. ScriptedApplication describes the input and output.
const readline = require('node:readline')
const { EventEmitter, once } = require('node:events')
const { run, Logger } = require('graphile-worker')
const { Pool } = require('pg')

async function main() {
  const pgPool = new Pool({ connectionString: process.env.NODE_POSTGRES_URL })
  pgPool.on('error', console.error)
  pgPool.on('connect', client => client.on('error', console.error))
  await pgPool.query('create table if not exists done (item int)')

  const events = new EventEmitter()
  const listening = new Promise((resolve, reject) => {
    // This event comes before LISTEN is sent. A second query is answered after it.
    events.once('pool:listen:success', ({ client }) => setImmediate(() => client.query('select 1').then(resolve, reject)))
    events.once('pool:listen:error', ({ error }) => reject(error))
  })
  listening.catch(() => {}) // It may fail before it is awaited.
  const runner = await run({
    pgPool,
    events,
    noHandleSignals: true,
    logger: new Logger(() => (level, message) => console.error(level, message)),
    pollInterval: 3_600_000, // Only a notification can start a job in time.
    taskList: {
      async record({ item }, helpers) {
        await helpers.query('insert into done values ($1)', [item])
        events.emit(`done ${item}`)
      },
    },
  })
  runner.promise.finally(() => process.exit(1)) // A service manager would restart the worker.
  await listening
  console.log('ok')

  for await (const item of readline.createInterface({ input: process.stdin })) {
    try {
      if (item !== 'list') {
        await Promise.all([once(events, `done ${item}`, { signal: AbortSignal.timeout(20_000) }), runner.addJob('record', { item })])
      }
      const { rows } = await pgPool.query('select item from done')
      console.log('ok', ...rows.map(row => String(row.item)))
    } catch (error) {
      console.log('error', error.message)
    }
  }
  process.exit(0)
}

main().catch(error => {
  console.log('error', error.message)
  process.exit(1)
})
