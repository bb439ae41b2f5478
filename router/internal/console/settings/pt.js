// Brazilian Portuguese translations, keyed by the English text.
export default {
  "A person who sends just a keyword is added to the opt-out list or removed from it. Case, accents and punctuation are ignored.":
    "Quem envia apenas uma palavra-chave entra na lista de descadastros ou sai dela. Maiúsculas, acentos e pontuação são ignorados.",
  "Allow link previews in Cloud API messages": "Permitir prévias de links nas mensagens da Cloud API",
  "Allow replies after an opt-out": "Permitir respostas após um descadastro",
  "Allowed number": "Número permitido",
  "Applies the next time the account connects to WhatsApp. If you edit it, enter the password again.":
    "Vale a partir da próxima conexão da conta com o WhatsApp. Se você editar, digite a senha de novo.",
  "Applies the next time you link a phone.": "Vale na próxima vez que você vincular um celular.",
  "Applies to replies from the phone and from this console. With 0, the bot is never paused automatically.":
    "Vale para respostas pelo celular e por este console. Com 0, o bot nunca é pausado automaticamente.",
  "Bot": "Bot",
  "Bot replies per chat and hour": "Respostas do bot por conversa e por hora",
  "Days": "Dias",
  "Detect the language": "Detectar o idioma",
  "Device name": "Nome do dispositivo",
  "Don't import": "Não importar",
  "Don't transcribe": "Não transcrever",
  "From|time": "Das",
  "Full history": "Histórico completo",
  "General": "Geral",
  "Go online for five minutes a day": "Ficar online cinco minutos por dia",
  "Helps you recognize this account. It is never sent to WhatsApp.": "Ajuda você a reconhecer esta conta. Nunca é enviado ao WhatsApp.",
  "How many chats with new people the account may start in any 24 hours.":
    "Quantas conversas com pessoas novas a conta pode iniciar em um período de 24 horas.",
  "How the account is named, and how it connects to WhatsApp.": "O nome da conta e como ela se conecta ao WhatsApp.",
  "If the person writes again, you can answer by hand for 24 hours.":
    "Se a pessoa escrever de novo, você pode responder manualmente por 24 horas.",
  "Import earlier messages": "Importar mensagens anteriores",
  "Ignore group messages": "Ignorar mensagens de grupos",
  "On request, a voice note is sent to this server's transcription provider.":
    "Quando solicitado, a mensagem de voz é enviada ao provedor de transcrição deste servidor.",
  "They are neither stored nor delivered.": "Elas não são armazenadas nem entregues.",
  "Incoming messages and calls": "Mensagens e ligações recebidas",
  "Label": "Apelido",
  "Mark incoming messages as read": "Marcar as mensagens recebidas como lidas",
  "New chats per day": "Novas conversas por dia",
  "No limit": "Sem limite",
  "No other number can be linked. Include the country code.": "Nenhum outro número pode ser vinculado. Inclua o código do país.",
  "One per line, such as START.": "Uma por linha, como VOLTAR.",
  "One per line, such as STOP. A line with commas is one phrase.":
    "Uma por linha, como SAIR. Uma linha com vírgulas conta como uma só frase.",
  "Opt-in keywords": "Palavras de recadastro",
  "Opt-out keywords": "Palavras de descadastro",
  "Opt-outs": "Descadastros",
  "Outside these hours, the outbox holds its messages. Messages that you send directly are not affected.":
    "Fora deste horário, as mensagens aguardam na fila de envio. As que você envia diretamente não são afetadas.",
  "Pause the bot after you reply, in minutes": "Pausar o bot após sua resposta, em minutos",
  "Proxy": "Proxy",
  "Recent messages": "Mensagens recentes",
  "Recover missed messages when the same number is linked again":
    "Recuperar mensagens perdidas quando o mesmo número for vinculado de novo",
  "Reject incoming calls": "Recusar ligações",
  "Reply to an opt-out": "Resposta a um descadastro",
  "Reply to rejected calls": "Resposta a ligações recusadas",
  "Save": "Salvar",
  "Seconds between all messages": "Segundos entre todas as mensagens",
  "Seconds between outbox messages": "Segundos entre as mensagens da fila",
  "Send from the outbox only at certain hours": "Enviar as mensagens da fila só em certos horários",
  "Senders see blue check marks, and no chat is unread.": "Os remetentes veem os tiques azuis, e nenhuma conversa fica como não lida.",
  "Sending hours": "Horário de envio",
  "Sending|settings": "Envio",
  "Sent once to a person who opts out with a keyword.": "Enviada uma vez a quem se descadastra com uma palavra-chave.",
  "Sent to each caller at most once an hour.": "Enviada a quem liga, no máximo uma vez por hora.",
  "Settings saved.": "Configurações salvas.",
  "Staying linked": "Manter o vínculo",
  "Stops endless exchanges with other bots. Beyond the limit, the bot is paused for a day and the chat needs a person.":
    "Evita trocas sem fim com outros bots. Acima do limite, o bot é pausado por um dia e a conversa passa a aguardar atendente.",
  "The phone shows it under Linked devices. Applies the next time you link a phone.":
    "Aparece no celular em Dispositivos conectados. Vale na próxima vez que você vincular um celular.",
  "This changes “last seen”, and the phone shows no notifications meanwhile.":
    "Isso altera o “visto por último”, e o celular não mostra notificações nesse intervalo.",
  "Time zone": "Fuso horário",
  "Until|time": "Até",
  "Voice notes as text": "Mensagens de voz em texto",
  "What the account does automatically.": "O que a conta faz automaticamente.",
  "WhatsApp may restrict a number that sends too fast or starts too many chats. Up to 50% random jitter is added to each pause.":
    "O WhatsApp pode restringir quem envia rápido demais ou inicia muitas conversas. Cada pausa tem um acréscimo aleatório de até 50%.",
  "WhatsApp unlinks a device that seems unused for about a month.":
    "O WhatsApp desvincula um dispositivo que pareça sem uso por cerca de um mês.",
  "When your bot leaves a chat to a person.": "Quando seu bot passa uma conversa para um atendente.",
  "The keyword {word} is one phrase, and matches only as a whole. List separate keywords separately.":
    "A palavra-chave {word} é uma única frase e só vale por inteiro. Escreva cada palavra-chave em uma linha.",
  "imported messages are deleted {time} after the import, and the phone sends them only once.":
    "as mensagens importadas são excluídas {time} após a importação, e o celular só as envia uma vez.",
  "To keep them, start the nodes with": "Para mantê-las, inicie os nós com",
  "The account's plan limits the retention": "O plano da conta limita a retenção",
  "this node has no transcription provider. To get transcripts, start the nodes with":
    "este nó não tem provedor de transcrição. Para transcrever, inicie os nós com",
};
