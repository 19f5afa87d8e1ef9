using System.Text;

namespace MesosOrleans.Pages;

/// <summary>
/// Splits terminal output into styled lines, however the input is chunked. It drops escape sequences other than colours. Text after a
/// carriage return replaces the line, as in a progress bar. A line feed ends every sequence, so a broken one hides at most its line.
/// </summary>
internal sealed class AnsiParser(Action<LogLine> completed)
{
    /// <summary>A longer line is broken, so that a file without line feeds is bounded too.</summary>
    public const int LineLengthMax = 16 << 10;

    private const int ParametersLengthMax = 128;

    private readonly StringBuilder _text = new();
    private readonly StringBuilder _parameters = new();
    private readonly List<(int Start, AnsiStyle Style)> _styles = [];
    private AnsiStyle _style;
    private State _state;
    private bool _overwrites;

    private enum State
    {
        Text,
        Escape,
        ControlSequence,
        ControlString,
    }

    /// <summary>The line that has not ended yet.</summary>
    public LogLine OpenLine() => new(_text.ToString(), [.. _styles]);

    public void Append(ReadOnlySpan<char> text)
    {
        foreach (var c in text)
        {
            switch (_state, c)
            {
                case (_, '\n'):
                    _state = State.Text;
                    EndLine();
                    break;
                case (_, '\e'):
                    _state = State.Escape;
                    _parameters.Clear();
                    break;
                case (State.Escape, _):
                    _state = c switch
                    {
                        '[' => State.ControlSequence,
                        ']' or 'P' or '^' or '_' => State.ControlString,
                        >= ' ' and <= '/' => State.Escape,
                        _ => State.Text,
                    };
                    break;
                case (State.ControlSequence, >= ' ' and <= '?') when _parameters.Length < ParametersLengthMax:
                    _parameters.Append(c);
                    break;
                case (State.ControlSequence, 'm') when _parameters is not [>= '<', ..]:
                    (_state, _style) = (State.Text, _style.Apply(_parameters.ToString()));
                    break;
                case (State.ControlSequence, _) or (State.ControlString, '\a'):
                    _state = State.Text;
                    break;
                case (State.Text, '\r'):
                    _overwrites = true;
                    break;
                case (State.Text, _) when c == '\t' || !char.IsControl(c):
                    Print(c);
                    break;
                default:
                    break;
            }
        }
    }

    private void Print(char c)
    {
        if (_overwrites)
        {
            ClearLine();
        }
        else if (_text.Length >= LineLengthMax && !char.IsLowSurrogate(c))
        {
            EndLine();
        }

        if (_styles.Count == 0 || _styles[^1].Style != _style)
        {
            _styles.Add((_text.Length, _style));
        }

        // The first half of a pair may have ended a broken sequence, and half a pair cannot be sent to the browser.
        _text.Append(char.IsLowSurrogate(c) && (_text.Length == 0 || !char.IsHighSurrogate(_text[^1])) ? '\ufffd' : c);
    }

    private void EndLine()
    {
        completed(OpenLine());
        ClearLine();
    }

    private void ClearLine()
    {
        _text.Clear();
        _styles.Clear();
        _overwrites = false;
    }
}
