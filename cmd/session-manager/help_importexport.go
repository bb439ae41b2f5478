package main

// importHelp is shown by 'import --help', below the usage.
const importHelp = `The other gateway must be stopped, without logging out. An account is deleted there once it is stored here. If the
command dies, repeat it: the account is stopped until then.

Where other gateways keep their accounts:

  GOWA            sqlite:storages/whatsapp.db, or DB_URI; with DB_KEYS_URI, give that as --keys-from
  wuzapi          sqlite:dbdata/main.db, or Postgres (DB_HOST, DB_NAME, ...)
  Evolution Go    Postgres, named by POSTGRES_AUTH_DB; else sqlite:dbdata/main.db
  WAHA with GOWS  sqlite:gows.db in each session's directory
  Baileys         baileys:DIRECTORY, the directory with creds.json, or the one above several of these

A SQLite database can also be named as the gateway names it, such as 'file:storages/whatsapp.db?_foreign_keys=on'.
Accounts in browser profiles (whatsapp-web.js, WPPConnect) can't be moved: pair them again.`

// exportHelp is shown by 'export --help', below the usage.
const exportHelp = `Stop the clientes first (POST /session/stop), and the other gateway, too. It must be built on whatsmeow, such as GOWA,
wuzapi, Evolution Go or WAHA with GOWS. 'session-manager import --help' says where each keeps its accounts. If the command
dies, repeat it.`
