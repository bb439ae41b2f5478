package chatwoot

import "cmp"

// translate returns an English text in the language of the bridge's agents. It returns any other text unchanged.
func (c client) translate(text string) string {
	switch c.webhook.Chatwoot.Language {
	case "es":
		return cmp.Or(translations[text].es, text)
	case "pt":
		return cmp.Or(translations[text].pt, text)
	}
	return text
}

// translations holds a language model's Spanish and Brazilian Portuguese for each text that agents see.
var translations = map[string]struct{ es, pt string }{
	// Notes and placeholders.
	"[A message can't be read here. If it doesn't follow in a moment, open it on the phone.]": {
		"[No se puede leer un mensaje aquí. Si no aparece en un momento, ábrelo en el teléfono.]",
		"[Não é possível ler uma mensagem aqui. Se ela não aparecer em instantes, abra no celular.]",
	},
	"[Vote: %s]":       {"[Voto: %s]", "[Voto: %s]"},
	"[Vote withdrawn]": {"[Voto retirado]", "[Voto retirado]"},
	"[A vote that only the phone can show]": {
		"[Un voto que solo el teléfono puede mostrar]",
		"[Um voto que só o celular pode mostrar]",
	},
	"%s edited a message:":       {"%s editó un mensaje:", "%s editou uma mensagem:"},
	"%s deleted this message.":   {"%s eliminó este mensaje.", "%s apagou esta mensagem."},
	"%s removed a reaction.":     {"%s quitó una reacción.", "%s removeu uma reação."},
	"%s reacted with %s":         {"%s reaccionó con %s", "%s reagiu com %s"},
	"This account":               {"Esta cuenta", "Esta conta"},
	"Earlier in this chat:":      {"Antes en este chat:", "Antes nesta conversa:"},
	"[Arrived late, written %s]": {"[Llegó con retraso, escrito el %s]", "[Chegou com atraso, escrita em %s]"},
	"2 Jan 2006 15:04 MST":       {"02/01/2006 15:04 MST", "02/01/2006 15:04 MST"},
	"WhatsApp rejected this change, so the message is unchanged.": {
		"WhatsApp rechazó este cambio, así que el mensaje sigue igual.",
		"O WhatsApp rejeitou esta alteração, então a mensagem continua igual.",
	},
	"A retry has delivered this change.": {"Un reintento entregó este cambio.", "Uma nova tentativa entregou esta alteração."},
	"A message that was deleted here couldn't be deleted on WhatsApp. Delete it on the phone.": {
		"Un mensaje que se eliminó aquí no se pudo eliminar en WhatsApp. Elimínalo en el teléfono.",
		"Uma mensagem apagada aqui não pôde ser apagada no WhatsApp. Apague-a no celular.",
	},

	// Calls, and the values of payload.CallEnd.
	"Voice call":    {"Llamada de voz", "Ligação de voz"},
	"Video call":    {"Videollamada", "Ligação de vídeo"},
	"missed":        {"perdida", "perdida"},
	"answered":      {"atendida", "atendida"},
	"rejected":      {"rechazada", "recusada"},
	"auto_rejected": {"rechazada automáticamente", "recusada automaticamente"},

	// Missing files, and their types.
	"[This %s %s. Open it on the phone.]": {
		"[Este archivo (%s) %s. Ábrelo en el teléfono.]",
		"[Este arquivo (%s) %s. Abra no celular.]",
	},
	"is too large for Chatwoot": {"es demasiado grande para Chatwoot", "é grande demais para o Chatwoot"},
	"can't be downloaded":       {"no se puede descargar", "não pode ser baixado"},
	"was rejected by Chatwoot":  {"fue rechazado por Chatwoot", "foi rejeitado pelo Chatwoot"},
	"image":                     {"imagen", "imagem"},
	"video":                     {"video", "vídeo"},
	"audio":                     {"audio", "áudio"},
	"voice":                     {"nota de voz", "mensagem de voz"},
	"document":                  {"documento", "documento"},
	"sticker":                   {"sticker", "figurinha"},

	// Why a message waits.
	"This message hasn't been sent yet, because %s. It will show as failed if it can't leave within an hour.": {
		"Este mensaje aún no se envió, porque %s. Aparecerá como fallido si no sale en una hora.",
		"Esta mensagem ainda não foi enviada, porque %s. Ela aparecerá com falha se não sair em até uma hora.",
	},
	"the number isn't connected to WhatsApp, or is recovering missed messages": {
		"el número no está conectado a WhatsApp o está recuperando mensajes perdidos",
		"o número não está conectado ao WhatsApp ou está recuperando mensagens perdidas",
	},
	"the number sends slowly, to avoid a ban": {
		"el número envía despacio para evitar un bloqueo",
		"o número envia devagar para evitar um banimento",
	},
	"it is outside the number's sending hours": {
		"el número está fuera de su horario de envío",
		"o número está fora do horário de envio",
	},
	"the number has reached its daily limit of new chats": {
		"el número alcanzó su límite diario de chats nuevos",
		"o número atingiu o limite diário de novas conversas",
	},
	"WhatsApp is limiting the number's messages": {
		"WhatsApp está limitando los mensajes del número",
		"o WhatsApp está limitando as mensagens do número",
	},
	"an attempt has failed, and will be repeated": {
		"un intento falló y se repetirá",
		"uma tentativa falhou e será repetida",
	},

	// Why a message has failed.
	"The message was canceled before it was sent.": {
		"El mensaje se canceló antes de enviarse.",
		"A mensagem foi cancelada antes do envio.",
	},
	"The message was not delivered.": {"El mensaje no se entregó.", "A mensagem não foi entregue."},
	"WhatsApp rejected the message.": {"WhatsApp rechazó el mensaje.", "O WhatsApp rejeitou a mensagem."},
	"The group no longer exists.":    {"El grupo ya no existe.", "O grupo não existe mais."},
	"The number is suspended. Tell your administrator.": {
		"El número está suspendido. Avisa a tu administrador.",
		"O número está suspenso. Avise seu administrador.",
	},
	"The number's storage is full. Tell your administrator.": {
		"El almacenamiento del número está lleno. Avisa a tu administrador.",
		"O armazenamento do número está cheio. Avise seu administrador.",
	},
	"The contact's phone number isn't valid.": {
		"El teléfono del contacto no es válido.",
		"O telefone do contato não é válido.",
	},
	"The attachment couldn't be downloaded from Chatwoot. If a retry fails too, tell your administrator.": {
		"No se pudo descargar el adjunto de Chatwoot. Si vuelve a fallar, avisa a tu administrador.",
		"Não foi possível baixar o anexo do Chatwoot. Se falhar de novo, avise seu administrador.",
	},
	"The attachment is too large to send.": {"El adjunto es demasiado grande.", "O anexo é grande demais."},
	"The attachment is damaged, or WhatsApp can't show it.": {
		"El adjunto está dañado, o WhatsApp no puede mostrarlo.",
		"O anexo está corrompido, ou o WhatsApp não consegue mostrá-lo.",
	},
	"This phone number isn't on WhatsApp. Check its country code and area code.": {
		"Este número no está en WhatsApp. Revisa el código de país y el de área.",
		"Este número não está no WhatsApp. Confira o código do país e o DDD.",
	},
	"The message couldn't be sent within an hour.": {
		"No se pudo enviar el mensaje en una hora.",
		"Não foi possível enviar a mensagem em uma hora.",
	},
	"Too many messages are waiting. Retry later.": {
		"Hay demasiados mensajes en espera. Reintenta más tarde.",
		"Há mensagens demais na fila. Tente de novo mais tarde.",
	},
	"The inbox's permission to send was revoked. Tell your administrator.": {
		"Se revocó el permiso de envío de la bandeja. Avisa a tu administrador.",
		"A permissão de envio da caixa de entrada foi revogada. Avise seu administrador.",
	},
	"The inbox was connected to another WhatsApp number while the message waited.": {
		"La bandeja se conectó a otro número de WhatsApp mientras el mensaje esperaba.",
		"A caixa de entrada foi conectada a outro número de WhatsApp enquanto a mensagem aguardava.",
	},
	"A backup was restored, and the message may have been sent. Check the phone before you retry.": {
		"Se restauró una copia de seguridad, y puede que el mensaje se haya enviado. Revisa el teléfono antes de reintentar.",
		"Um backup foi restaurado, e a mensagem pode ter sido enviada. Confira no celular antes de tentar de novo.",
	},
	"The contact's phone number was changed while the message waited, so it wasn't sent.": {
		"El teléfono del contacto cambió mientras el mensaje esperaba, así que no se envió.",
		"O telefone do contato foi alterado enquanto a mensagem aguardava, por isso ela não foi enviada.",
	},
	"The message may have been sent. Check the phone before you retry.": {
		"Puede que el mensaje se haya enviado. Revisa el teléfono antes de reintentar.",
		"A mensagem pode ter sido enviada. Confira no celular antes de tentar de novo.",
	},
	"This person has opted out of messages.": {
		"Esta persona pidió no recibir mensajes.",
		"Esta pessoa pediu para não receber mensagens.",
	},
	"WhatsApp doesn't allow this message. The person has to write first, or the group is closed to you.": {
		"WhatsApp no permite este mensaje. La persona debe escribir primero, o el grupo está cerrado para ti.",
		"O WhatsApp não permite esta mensagem. A pessoa precisa escrever primeiro, ou o grupo está fechado para você.",
	},
	"The inbox isn't connected to a WhatsApp number. Tell your administrator.": {
		"La bandeja no está conectada a un número de WhatsApp. Avisa a tu administrador.",
		"A caixa de entrada não está conectada a um número de WhatsApp. Avise seu administrador.",
	},
	"The message wasn't sent. If a retry fails too, give your administrator the code %s.": {
		"El mensaje no se envió. Si vuelve a fallar, dale a tu administrador el código %s.",
		"A mensagem não foi enviada. Se falhar de novo, informe o código %s ao seu administrador.",
	},

	// The causes that the router passes to Fail.
	"The bridge to WhatsApp is disabled": {
		"El puente con WhatsApp está desactivado",
		"A integração com o WhatsApp está desativada",
	},
	"A blocked contact gets no automatic messages": {
		"Un contacto bloqueado no recibe mensajes automáticos",
		"Um contato bloqueado não recebe mensagens automáticas",
	},
	"An attachment has no file that WhatsApp can show": {
		"Un adjunto no tiene un archivo que WhatsApp pueda mostrar",
		"Um anexo não tem um arquivo que o WhatsApp possa mostrar",
	},
	"The message has no text or file that WhatsApp can show": {
		"El mensaje no tiene texto ni archivo que WhatsApp pueda mostrar",
		"A mensagem não tem texto nem arquivo que o WhatsApp possa mostrar",
	},
	"The text is too long for WhatsApp": {"El texto es demasiado largo para WhatsApp", "O texto é longo demais para o WhatsApp"},
	"The contact has no phone number with a country code": {
		"El contacto no tiene un teléfono con código de país",
		"O contato não tem um telefone com código do país",
	},
	"The contact's phone number was changed after the last message here, so nothing was sent. " +
		"To write to the new number, start a new conversation.": {
		"El teléfono del contacto cambió tras el último mensaje, así que no se envió nada. Para escribir al nuevo, abre otro chat.",
		"O telefone do contato mudou depois da última mensagem, por isso nada foi enviado. Para escrever ao novo, inicie outra conversa.",
	},
	"The API key that set up the bridge has expired; save the bridge again with a valid key": {
		"La clave de API del puente caducó; guarda el puente de nuevo con una clave válida",
		"A chave de API da integração expirou; salve a integração de novo com uma chave válida",
	},
	"The API key that set up the bridge was revoked, or may no longer send for this account; save the bridge again with a valid key": {
		"La clave de API del puente se revocó o ya no puede enviar por esta cuenta; guarda el puente con una clave válida",
		"A chave de API da integração foi revogada ou não pode mais enviar por esta conta; salve a integração com uma chave válida",
	},
}
