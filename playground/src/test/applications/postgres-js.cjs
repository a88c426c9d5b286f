// Drives Postgres.js. ScriptedApplication describes the input and output.
const readline = require('node:readline')
const sql = require('postgres')(process.env.POSTGRES_JS_URL, { onnotice: console.error })

async function main() {
  await sql`create table if not exists item (item int)`
  console.log('ok')
  for await (const item of readline.createInterface({ input: process.stdin })) {
    try {
      if (item !== 'list') await sql`insert into item values (${item})`
      console.log('ok', ...(await sql`select item from item`).map(row => String(row.item)))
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
