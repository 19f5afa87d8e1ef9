// The browser's half of the editor and the shell. Only those pages load it.

// A Blob travels as a stream, whereas a text would be limited to one small message.
export const textOf = (area) => new Blob([area.value, "\n"]);

// The package exports only its wrapper, which calls .NET for each line and frame. One throwaway terminal gives the class of xterm.js.
async function terminalClass() {
    await import("../_content/XtermBlazor/XtermBlazor.min.js");
    const wrapper = globalThis.XtermBlazor;
    // An opened terminal would report its first frame.
    wrapper.registerAddons({ closed: { activate: (terminal) => { terminal.open = () => {}; }, dispose: () => {} } });
    wrapper.registerTerminal("class", document.createElement("div"), {}, ["closed"]);
    return wrapper.getTerminalById("class").constructor;
}

let loading;

export async function openShell(element, session) {
    const Terminal = await (loading ??= terminalClass());
    const terminal = new Terminal({ rows: 28, fontSize: 14, lineHeight: 1.2, fontFamily: "monospace", cursorBlink: true });
    terminal.open(element);
    terminal.focus();

    let typing = Promise.resolve();
    const type = async (part) => {
        if (await session.invokeMethodAsync("Type", part)) return;
        await new Promise((resolve) => { setTimeout(resolve, 50); });
        await type(part);
    };
    terminal.onData((text) => {
        for (const part of text.match(/.{1,2048}/gsu) ?? []) typing = typing.then(() => type(part)).catch(() => {});
    });

    const sizes = new ResizeObserver(() => {
        const cell = element.querySelector(".xterm-screen").clientWidth / terminal.cols;
        if (cell === 0) return;
        terminal.resize(Math.max(20, Math.floor((element.clientWidth - 36) / cell)), terminal.rows);
        session.invokeMethodAsync("Resize", terminal.rows, terminal.cols).catch(() => {});
    });
    sizes.observe(element);

    return {
        // The silo reads on only when this is drawn, so a flood of output waits in the task.
        write: (bytes) => new Promise((resolve) => { terminal.write(bytes, resolve); }),
        close: () => {
            sizes.disconnect();
            terminal.dispose();
        },
    };
}
