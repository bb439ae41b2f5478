// The dialog that creates or changes a webhook that copies files to an S3 bucket.
import {t} from "../lib/i18n.js";
import {html} from "../lib/preact.js";
import {Checkbox, Dialog, Field, Form} from "../lib/ui.js";

/** @param {{webhook?: import("#api").Webhook, onSave: (body: object) => Promise<void>, onClose: () => void}} props */
export function BucketForm({webhook: w, onSave, onClose}) {
  /** @param {FormData} data */
  function submit(data) {
    const ignore = [...(w?.ignore ?? []).filter(chat => chat !== "@g.us"), ...data.has("groups") ? [] : ["@g.us"]];
    const s3 = {key_id: data.get("key_id"), secret: data.get("secret") || null, region: data.get("region")};
    return onSave({format: "s3", url: data.get("url"), ignore, s3});
  }

  return html`<${Dialog} title=${t("Connect a bucket")} onClose=${onClose}
    description=${t("Received and sent files are copied to your S3 bucket. They stay there until you delete them.")}>
    <${Form} id="bucket-form" submit=${t("Connect")} onSubmit=${submit} onCancel=${onClose}>
      <${Field} label=${t("Bucket URL")} hint=${t("It may end with a folder.")}>
        <input name="url" type="url" required autocomplete="off" placeholder="https://s3.example.com/my-bucket/whatsapp"
          defaultValue=${w?.url} />
      <//>
      <${Field} label=${t("Access key ID")} hint=${t("The key only needs permission to write objects.")}>
        <input name="key_id" required autocomplete="off" defaultValue=${w?.s3?.key_id} />
      <//>
      <${Field} label=${t("Secret access key")} optional=${Boolean(w)}>
        <input name="secret" type="password" required=${!w} autocomplete="off" />
      <//>
      <${Field} label=${t("Region")} optional>
        <input name="region" autocomplete="off" placeholder="us-east-1" defaultValue=${w?.s3?.region} />
      <//>
      <${Checkbox} name="groups" defaultChecked=${!w?.ignore.includes("@g.us")} label=${t("Include groups")} />
    <//>
  <//>`;
}
