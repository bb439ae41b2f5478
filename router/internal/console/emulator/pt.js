// Brazilian Portuguese translations, keyed by the English text.
export default {
  "Close this dialog and keep chatting.": "Feche esta janela e continue conversando.",
  "Link an emulated phone": "Vincular um celular emulado",
  "Message from the emulated phone": "Mensagem do celular emulado",
  "No emulated node runs this account right now.": "Nenhum nó emulado executa esta conta no momento.",
  "Nothing here is real.": "Nada aqui é real.",
  "Open this page on {node}": "Abrir esta página em {node}",
  "Photo|sample": "Foto",
  "Read receipt": "Confirmação de leitura",
  "Run the command on the cluster's machine. Another node takes over, without a new QR code.":
    "Execute o comando na máquina do cluster. Outro nó assume, sem um novo QR code.",
  "Send as the contact": "Enviar como o contato",
  "The contact has no unread messages.": "O contato não tem mensagens não lidas.",
  "This number has no emulated phone yet. Write here to create one, then send again.":
    "Este número ainda não tem um celular emulado. Escreva aqui para criar um e depois envie de novo.",
  "Try a failover": "Testar um failover",
  "Voice note|sample": "Mensagem de voz",
  "WhatsApp is emulated, and accounts last only until the emulator stops.":
    "O WhatsApp é emulado, e as contas só duram até o emulador parar.",
  "Write as {name}": "Escrever como {name}",
  "the contact": "o contato",
  "{node} runs this account, and no other node is left to take it over.": "{node} executa esta conta, e não resta outro nó para assumi-la.",
  "{node} runs this account, but also serves this page. To kill it, continue on another node.":
    "{node} executa esta conta, mas também serve esta página. Para derrubá-lo, continue em outro nó.",
  "{node} runs this account. Kill it in a terminal:": "{node} executa esta conta. Derrube-o em um terminal:",
};
