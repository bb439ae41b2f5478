// Brazilian Portuguese translations, keyed by the English text.
export default {
  "Retention": "Retenção",
  "Retention (days)": "Retenção (dias)",
  "How long messages are kept. It can't exceed the node's retention.":
    "Por quanto tempo as mensagens são mantidas. Não pode passar da retenção do nó.",
  "Messages older than {limit} are deleted, even if no webhook has received them.":
    "As mensagens com mais de {limit} são apagadas, mesmo que nenhum webhook as tenha recebido.",
  "Storage": "Armazenamento",
  "Storage (MB)": "Armazenamento (MB)",
  "At this limit, the oldest delivered messages are deleted.": "Ao atingir este limite, as mensagens entregues mais antigas são apagadas.",
  "If the account stores more than {limit}, its oldest delivered messages are deleted.":
    "Se a conta armazenar mais de {limit}, as mensagens entregues mais antigas são apagadas.",
  "Minimum time between messages": "Intervalo mínimo entre mensagens",
  "Minimum time between messages (seconds)": "Intervalo mínimo entre mensagens (segundos)",
  "The account's settings can only raise it.": "As configurações da conta só podem aumentá-lo.",
  "Maximum new chats per day": "Máximo de novas conversas por dia",
  "The account's settings can only lower it.": "As configurações da conta só podem reduzi-lo.",
  "Minutes of transcription per day": "Minutos de transcrição por dia",
  "It replaces the node's limit.": "Substitui o limite do nó.",
  "The node's limit": "O limite do nó",
  "Limits": "Limites",
  "Only operators can change them.": "Só operadores podem alterá-los.",
  "Your provider sets these limits.": "Seu provedor define estes limites.",
  "Edit limits": "Editar limites",
  "{name} must be between {min} and {max}.": "{name} deve estar entre {min} e {max}.",
  "{value} (default)": "{value} (padrão)",
  "If the node's storage limit is lower, the oldest delivered messages may be deleted.":
    "Se o limite de armazenamento do nó for menor, as mensagens entregues mais antigas podem ser apagadas.",
  "This starts now, and you can't undo it.": "Isso começa agora e não pode ser desfeito.",
  "Delete older messages?": "Apagar as mensagens mais antigas?",
  "Apply limits": "Aplicar limites",
  "Plan saved.": "Plano salvo.",
  "Leave a field empty to use the node's default.": "Deixe um campo em branco para usar o padrão do nó.",
  "Save": "Salvar",
  "The account stays linked and keeps receiving, but sends nothing.": "A conta continua vinculada e recebendo, mas não envia nada.",
  "Its queued messages and webhooks wait, and its API keys lose most of their access.":
    "As mensagens na fila e os webhooks ficam aguardando, e as chaves de API perdem a maior parte do acesso.",
  "First queued message expires: {time}": "A primeira mensagem da fila expira em: {time}",
  "Messages that arrive meanwhile are deleted from: {time}": "As mensagens que chegarem nesse período são apagadas a partir de: {time}",
  "Nothing expires during the suspension.": "Nada expira durante a suspensão.",
  "This account is suspended.": "Esta conta está suspensa.",
  "It still receives messages, but sends none, and its webhooks wait.":
    "Ela ainda recebe mensagens, mas não envia, e os webhooks ficam aguardando.",
  "Contact your provider to resume it.": "Fale com seu provedor para reativá-la.",
  "Suspend {name}?": "Suspender {name}?",
  "Suspend account": "Suspender conta",
  "Account suspended.": "Conta suspensa.",
  "Resume {name}?": "Reativar {name}?",
  "Resume account": "Reativar conta",
  "Queued messages that haven't expired are sent, webhooks get the events that have waited, and API keys work again.":
    "As mensagens na fila que não expiraram são enviadas, os webhooks recebem os eventos pendentes e as chaves de API voltam a funcionar.",
  "Account resumed.": "Conta reativada.",
  "No account has this ID, so the suspension applies only to a future one.":
    "Nenhuma conta tem este ID, então a suspensão só vale para uma conta futura.",
  "No limit": "Sem limite",
  "Not set": "Não definido",
  "Not set (currently {value})": "Não definido (atualmente {value})",
  "Suspended since {time}": "Suspensa desde {time}",
  "Not suspended": "Não suspensa",
  "Suspension": "Suspensão",
  "A suspension stops all sending without unlinking the phone, for example while an invoice is unpaid.":
    "A suspensão interrompe todos os envios sem desvincular o celular, por exemplo enquanto há uma fatura em aberto.",
};
