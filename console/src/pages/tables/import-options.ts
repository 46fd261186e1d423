// The options of an import, and the choices that the server's hints and notes offer.

/** Reads `name=value name='a value'`. Two apostrophes within apostrophes stand for one. */
export const readOptions = (text: string): [name: string, value: string][] =>
  [...text.matchAll(/([^\s=]+)=?(?:'((?:[^']|'')*)'|(\S*))/g)].map(([, name = "", quoted, plain = ""]) => [
    name,
    quoted?.replaceAll("''", "'") ?? plain,
  ]);

/** Sets an option. Only `text` can be given several times. */
export function withOption(text: string, name: string, value: string): string {
  const kept = readOptions(text).filter(([other]) => other !== name || name === "text");
  const written = (each: string) => (/^[^\s']+$/.test(each) ? each : `'${each.replaceAll("'", "''")}'`);
  return [...kept, [name, value]].map(([each, itsValue = ""]) => `${each}=${written(itsValue)}`).join(" ");
}

export interface ImportChoice {
  text: string;
  name: string;
  value: string;
}

const readings: Record<string, string> = {
  "decimal=point": "Decimal point",
  "decimal=comma": "Decimal comma",
  "dates=dmy": "Day first",
  "dates=mdy": "Month first",
  "dates=ymd": "Year first",
};

function choicesInMessage(message: string): ImportChoice[] {
  // "Add dates=dmy for 2024-02-01, dates=mdy for 2024-01-02, or text=day to keep it as it is."
  const [, offered, column] = message.match(/^Add (.*?, )or text=(.*) to keep it as it is\.$/s) ?? [];
  if (offered && column) {
    const each = [...offered.matchAll(/(\w+)=(\w+) for (.*?), /g)];
    return [
      ...each.map(([, name = "", value = "", example]) => ({
        text: `${readings[`${name}=${value}`] ?? value}: ${example}`,
        name,
        value,
      })),
      { text: "Keep as text", name: "text", value: column },
    ];
  }
  if (message.endsWith("add decimal=comma")) return [{ text: "Read with a decimal comma", name: "decimal", value: "comma" }];
  // 'only the sheet "2024" is imported, not "2025", "Notes"; sheet=NAME chooses another, and sheet=* all'
  const [, names, name] =
    message.match(/(?:, not|It has|sheets are|not imported:) (".*)[.;] (?:Choose one with )?(sheet|member)=NAME/s) ?? [];
  if (!names || !name) return [];
  const parts = [...names.matchAll(/"(.*?)"(?=, "| and \d+ more$|$)/gs)].map(([, value = ""]) => ({
    text: `Use ${value}`,
    name,
    value,
  }));
  const [, shown] = message.match(/only the sheet "(.*?)" is imported/s) ?? [];
  return shown ? [{ text: `Use ${shown}`, name, value: shown }, ...parts, { text: "All sheets", name, value: "*" }] : parts;
}

export const choicesIn = (messages: string[]): ImportChoice[] => [
  ...new Map(messages.flatMap(choicesInMessage).map((choice) => [choice.text, choice])).values(),
];
