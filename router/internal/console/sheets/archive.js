// Reads the XML parts of an xlsx file, which is a ZIP archive.
import fflate from "../thirdparty/fflate.js";
import {Parser, decode} from "../thirdparty/saxen.js";
import {Rejection, limits} from "./table.js";

/** @typedef {{name: string, attributes: Record<string, string>, text: string, parent?: Tag}} Tag */

/** @param {string} name */
const withoutPrefix = name => name.slice(name.indexOf(":") + 1);

/** decodeEntities also handles references to emoji, which saxen cuts to 16 bits. @param {string} text */
const decodeEntities = text =>
  text.replace(/&(#?)(\w+);/g, (entity, numeric, code) => numeric ? String.fromCodePoint(Number("0" + code)) : decode(entity));

export class Archive {
  #bytes;
  #unpacked = 0;

  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.#bytes = bytes;
  }

  /** unpack returns a part's text. fflate keeps no more bytes than the archive declares. @param {string} path */
  #unpack(path) {
    const [part] = Object.values(fflate.unzipSync(this.#bytes, {filter: entry => {
      if (entry.name.toLowerCase() !== path.toLowerCase()) return false;
      const total = this.#unpacked + Math.max(entry.size, entry.originalSize);
      if (total > limits.unpackedBytes) throw new Rejection("unpacked");
      this.#unpacked = total;
      return true;
    }}));
    if (!part) throw new Rejection("damaged");
    return new TextDecoder("utf-8", {fatal: true}).decode(part);
  }

  /** walk visits each element of a part, after its children. @param {string} path @param {(tag: Tag) => void} visit */
  walk(path, visit) {
    /** @type {Tag} */
    const root = {name: "", attributes: {}, text: ""};
    let open = root;

    const parser = new Parser();
    parser.on("openTag", (name, attributes) => {
      open = {name: withoutPrefix(name), attributes: {}, text: "", parent: open};
      for (const [key, value] of Object.entries(attributes())) open.attributes[withoutPrefix(key)] = decodeEntities(value);
    });
    parser.on("text", text => open.text += decodeEntities(text));
    parser.on("cdata", text => open.text += text);
    parser.on("closeTag", () => {
      visit(open);
      open = open.parent ?? root;
    });

    parser.parse(this.#unpack(path));
    if (open !== root) throw new Rejection("damaged");
  }

  /** relationships lists the parts that a part refers to. The path "" stands for the archive. @param {string} path */
  relationships(path) {
    /** @type {{id: string, type?: string, path: string}[]} */
    const found = [];
    this.walk(path.replace(/[^/]*$/, "_rels/$&.rels"), ({name, attributes: {Id, Type, Target}}) => {
      if (name !== "Relationship") return;
      found.push({id: Id, type: Type.split("/").pop(), path: decodeURI(new URL(Target, `file:///${path}`).pathname.slice(1))});
    });
    return found;
  }
}
