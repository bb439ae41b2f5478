// Brazilian Portuguese translations, keyed by the English text.
export default {
  "Account": "Conta",
  "Accounts": "Contas",
  "Chat": "Conversa",
  "Disconnected accounts": "Contas desconectadas",
  "Enter a whole phone number or message ID. A number from another country than the account's needs its country code.":
    "Digite um telefone ou ID de mensagem completo. Um número de fora do país da conta precisa do código do país.",
  "Found in": "Encontrado em",
  "Messages to these accounts appear only once they are connected.": "As mensagens para estas contas só aparecem quando elas se conectam.",
  "More accounts match. Open an account to search in its inbox.":
    "Há resultados em mais contas. Abra uma conta para buscar nas conversas dela.",
  "No results": "Nenhum resultado",
  "Opted out|item": "Descadastrado",
  "Outbox": "Fila de envio",
  "Rejected sends": "Envios rejeitados",
  "Search results": "Resultados da busca",
  "Suspended accounts aren't searched.": "A busca não inclui contas suspensas.",
  "To find a name or words, search in an account's inbox.": "Para encontrar um nome ou palavras, busque nas conversas de uma conta.",
};
