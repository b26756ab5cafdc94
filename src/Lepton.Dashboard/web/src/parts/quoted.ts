/** Makes any text one word of a command that is pasted into a shell. */
export const quoted = (word: string) => (/^[\w./:,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
