package io.ringmq.broker.filter;

import io.ringmq.remoting.message.MessageProperties;
import java.util.List;

/**
 * A filter on message properties, in the subset of SQL92 that RocketMQ documents: {@code =}, {@code <>}, the four
 * ordering operators, [NOT] BETWEEN, [NOT] IN, IS [NOT] NULL, AND, OR, NOT, CONTAINS, STARTSWITH and ENDSWITH.
 *
 * <p>A missing property is unknown, and so is anything computed from it. A message matches only if the result is true.
 * An impossible comparison, such as of a word with a number, ends the evaluation, and the message does not match
 * regardless of the rest of the expression. Evaluation takes at most one pass over the properties per term. Immutable.
 */
public final class SqlExpression {
    /** The maximum length of an expression, in characters. */
    public static final int MAX_CHARS = 16_384;

    /**
     * The maximum nesting of parentheses and signs, and the maximum number of operators in a chain like {@code a = b =
     * c}.
     */
    public static final int MAX_DEPTH = 64;

    /** The maximum number of comparisons in an expression. */
    public static final int MAX_TERMS = 256;

    /** The maximum number of values in one IN list. */
    public static final int MAX_IN_VALUES = 1024;

    private final Expression root;

    /** A bit for the first character of each name in the expression, modulo 64. */
    private final long initials;

    private SqlExpression(List<Token> tokens) {
        root = Parser.parse(tokens);
        initials = tokens.stream()
                .filter(token -> token.kind() == Token.Kind.NAME)
                .mapToLong(name -> 1L << name.text().charAt(0))
                .reduce(0, (a, b) -> a | b);
    }

    /**
     * Compiles an expression.
     *
     * @throws InvalidExpressionException if it is malformed or exceeds a limit
     */
    public static SqlExpression parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw new InvalidExpressionException(
                    "the expression has " + text.length() + " characters, at most " + MAX_CHARS + " are allowed");
        }
        return new SqlExpression(Lexer.tokens(text));
    }

    /** Returns whether a message with this property string matches. Most properties that the expression does not name are skipped. */
    public boolean matches(String properties) {
        return Boolean.TRUE.equals(
                root.evaluate(MessageProperties.parse(properties, initial -> (initials & (1L << initial)) != 0)));
    }

    /**
     * Returns the fully parenthesized expression. It compiles to the same expression, unless the parentheses nest too
     * deeply.
     */
    @Override
    public String toString() {
        return root.toString();
    }
}
