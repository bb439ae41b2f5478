// Brazilian Portuguese translations, keyed by the English text.
export default {
  "Counted until {time}": "Contado até {time}",
  "Day": "Dia",
  "Download CSV": "Baixar CSV",
  "Download usage": "Baixar dados de uso",
  "From the phone": "Pelo celular",
  "Last 30 days (UTC)": "Últimos 30 dias (UTC)",
  "Last 7 days": "Últimos 7 dias",
  "Messages per day": "Mensagens por dia",
  "Messages per day. In total: {sent} sent, {phone} from the phone and {received} received.":
    "Mensagens por dia. No total: {sent} enviadas, {phone} pelo celular e {received} recebidas.",
  "Minutes transcribed in 30 days: {n}": "Minutos transcritos em 30 dias: {n}",
  "Month (UTC)": "Mês (UTC)",
  "No messages": "Nenhuma mensagem",
  "No messages in the last 30 days": "Nenhuma mensagem nos últimos 30 dias",
  "One row for each day": "Uma linha por dia",
  "Received|messages": "Recebidas",
  "Sent|messages": "Enviadas",
  "Separate with semicolons": "Separar com ponto e vírgula",
  "Silent for {n} days": "Sem atividade há {n} dias",
  "The message counts of all your accounts.": "A contagem de mensagens de todas as suas contas.",
};
