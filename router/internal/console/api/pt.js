// Brazilian Portuguese translations, keyed by the English text.
export default {
  "A phone number with its country code, or a group's ID. By default, the account writes to itself.":
    "Um telefone com o código do país ou o ID de um grupo. Por padrão, a conta escreve para si mesma.",
  "Actions": "Ações",
  "Connecting…": "Conectando…",
  "Copy the ID of {name}": "Copiar o ID de {name}",
  "Events appear while the account is connected": "Os eventos aparecem quando a conta está conectada",
  "First, set a key that has the send scope:": "Primeiro, defina uma chave com o escopo send:",
  "Group": "Grupo",
  "Groups": "Grupos",
  "Groups appear while the account is connected": "Os grupos aparecem quando a conta está conectada",
  "Live": "Ao vivo",
  "Live events": "Eventos ao vivo",
  "More examples": "Mais exemplos",
  "No groups": "Nenhum grupo",
  "One of the chats that your key allows.": "Uma das conversas que sua chave permite.",
  "Paused by another tab": "Pausado por outra aba",
  "Programming language": "Linguagem de programação",
  "Recipient": "Destinatário",
  "Reconnecting…": "Reconectando…",
  "Run in a terminal": "Execute em um terminal",
  "Save as {file}": "Salve como {file}",
  "Send a message": "Enviar uma mensagem",
  "Send or receive a message to see its events": "Envie ou receba uma mensagem para ver os eventos dela",
  "The latest {n} since you opened this tab.": "Os últimos {n} desde que você abriu esta aba.",
  "This code retries temporary failures, and sends only once even if you run it again. Give each message its own idempotency key.":
    "Este código tenta de novo após falhas temporárias e não duplica o envio se reexecutado. Use uma chave de idempotência por mensagem.",
  "To see events and groups, sign in with a key that has the read scope.":
    "Para ver eventos e grupos, entre com uma chave que tenha o escopo read.",
  "Use": "Usar",
  "Use {name} as the recipient": "Usar {name} como destinatário",
  "Your key can't send messages.": "Sua chave não pode enviar mensagens.",
};
