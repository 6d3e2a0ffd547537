package io.ringmq.broker.filter;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a tree of an expression. NOT binds tighter than any comparison, as in RocketMQ: {@code NOT a = 1} means
 * {@code (NOT a) = 1}.
 *
 * <pre>
 *  or         := and { OR and }
 *  and        := equality { AND equality }
 *  equality   := comparison { ( = | &lt;&gt; ) comparison | IS [NOT] NULL }
 *  comparison := unary { ( &gt; | &gt;= | &lt; | &lt;= ) unary
 *                      | [NOT] ( CONTAINS | STARTSWITH | ENDSWITH ) string
 *                      | [NOT] BETWEEN unary AND unary
 *                      | [NOT] IN ( string { , string } ) }
 *  unary      := ( + | - | NOT ) unary | literal | name | ( or )
 * </pre>
 */
final class Parser {
    private final List<Token> tokens;
    private int next;
    private int depth;
    private int terms;

    private Parser(List<Token> tokens) {
        this.tokens = tokens;
    }

    /**
     * Parses a boolean expression into a tree.
     *
     * @throws InvalidExpressionException if the tokens are not a valid boolean expression
     */
    static Expression parse(List<Token> tokens) {
        Parser parser = new Parser(tokens);
        Expression expression = truth(parser.or());
        parser.expect(Token.Kind.END, "AND, OR or the end");
        return expression;
    }

    private Expression or() {
        return logic(true, Token.Kind.OR, this::and);
    }

    private Expression and() {
        return logic(false, Token.Kind.AND, this::equality);
    }

    private Expression logic(boolean decisive, Token.Kind operator, Supplier<Expression> operand) {
        Expression first = operand.get();
        if (peek() != operator) {
            return first;
        }
        List<Expression> operands = new ArrayList<>();
        operands.add(truth(first));
        while (accept(operator)) {
            operands.add(truth(operand.get()));
        }
        return new Expression.Logic(decisive, List.copyOf(operands));
    }

    private Expression equality() {
        Expression left = comparison();
        for (int links = 0; ; links++) {
            requireShallow(links);
            if (accept(Token.Kind.EQUAL)) {
                left = Operands.equal(left, comparison());
            } else if (accept(Token.Kind.NOT_EQUAL)) {
                left = new Expression.Not(Operands.equal(left, comparison()));
            } else if (accept(Token.Kind.IS)) {
                boolean negated = accept(Token.Kind.NOT);
                expect(Token.Kind.NULL, "NULL");
                left = negateIf(new Expression.IsNull(left), negated);
            } else {
                return left;
            }
            countTerm();
        }
    }

    private Expression comparison() {
        Expression left = unary();
        for (int links = 0; ; links++) {
            requireShallow(links);
            Expression longer = comparisonOf(left);
            if (longer == null) {
                return left;
            }
            left = longer;
            countTerm();
        }
    }

    private @Nullable Expression comparisonOf(Expression left) {
        Token.Kind operator = peek();
        return switch (operator) {
            case GREATER, GREATER_OR_EQUAL, LESS, LESS_OR_EQUAL -> {
                next++;
                yield Operands.orderComparison(ComparisonExpression.Operator.valueOf(operator.name()), left, unary());
            }
            case CONTAINS, STARTSWITH, ENDSWITH, BETWEEN, IN -> test(left, false);
            case NOT -> {
                next++;
                yield test(left, true);
            }
            default -> null;
        };
    }

    private Expression test(Expression left, boolean negated) {
        Token operator = tokens.get(next++);
        return switch (operator.kind()) {
            case CONTAINS, STARTSWITH, ENDSWITH -> search(operator, left, negated);
            case BETWEEN -> between(left, negated);
            case IN -> new Expression.InList(Operands.property(left, "IN"), strings(), negated);
            default -> throw unexpected(operator, "CONTAINS, STARTSWITH, ENDSWITH, BETWEEN or IN after NOT");
        };
    }

    private Expression search(Token operator, Expression left, boolean negated) {
        String expected = expect(Token.Kind.STRING, "a string in single quotes").text();
        return new TextSearch(
                TextSearch.Kind.valueOf(operator.kind().name()), left, new SubstringMatcher(expected), negated);
    }

    private Expression between(Expression left, boolean negated) {
        Expression low = unary();
        expect(Token.Kind.AND, "AND and the upper bound");
        Expression high = unary();
        return negated ? Operands.outside(left, low, high) : Operands.between(left, low, high);
    }

    private Set<String> strings() {
        expect(Token.Kind.OPEN, "( and strings in single quotes");
        Set<String> values = new LinkedHashSet<>();
        do {
            values.add(expect(Token.Kind.STRING, "a string in single quotes").text());
        } while (accept(Token.Kind.COMMA));
        expect(Token.Kind.CLOSE, ", or )");
        if (values.size() > SqlExpression.MAX_IN_VALUES) {
            throw new InvalidExpressionException(
                    "IN has " + values.size() + " values, at most " + SqlExpression.MAX_IN_VALUES + " are allowed");
        }
        return values;
    }

    private Expression unary() {
        depth++;
        requireShallow(depth);
        Token token = tokens.get(next++);
        Expression expression = switch (token.kind()) {
            case PLUS -> unary();
            case MINUS -> new Expression.Negation(unary());
            case NOT -> new Expression.Not(truth(unary()));
            case OPEN -> enclosed();
            case NAME -> new Expression.Property(token.text());
            default -> literal(token);
        };
        depth--;
        return expression;
    }

    private Expression enclosed() {
        Expression inner = or();
        expect(Token.Kind.CLOSE, ")");
        return inner;
    }

    private static Expression literal(Token token) {
        return switch (token.kind()) {
            case STRING -> new Expression.Constant(token.text());
            case INTEGER -> new Expression.Constant(NumberLiterals.integer(token));
            case DECIMAL -> new Expression.Constant(NumberLiterals.decimal(token));
            case TRUE -> new Expression.Constant(true);
            case FALSE -> new Expression.Constant(false);
            case NULL -> new Expression.Constant(null);
            default -> throw unexpected(token, "a property, a literal or (");
        };
    }

    private static Expression truth(Expression expression) {
        if (expression instanceof Expression.Property property) {
            return new Expression.Truth(property);
        }
        if (!expression.isBoolean()) {
            throw new InvalidExpressionException(expression + " is neither true nor false, compare it with something");
        }
        return expression;
    }

    private static Expression negateIf(Expression expression, boolean negated) {
        return negated ? new Expression.Not(expression) : expression;
    }

    private void countTerm() {
        terms++;
        if (terms > SqlExpression.MAX_TERMS) {
            throw new InvalidExpressionException("more than " + SqlExpression.MAX_TERMS + " comparisons");
        }
    }

    private static void requireShallow(int depth) {
        if (depth > SqlExpression.MAX_DEPTH) {
            throw new InvalidExpressionException("nested deeper than " + SqlExpression.MAX_DEPTH + " levels");
        }
    }

    private Token.Kind peek() {
        return tokens.get(next).kind();
    }

    private boolean accept(Token.Kind kind) {
        boolean there = peek() == kind;
        next += there ? 1 : 0;
        return there;
    }

    private Token expect(Token.Kind kind, String expected) {
        Token token = tokens.get(next);
        if (token.kind() != kind) {
            throw unexpected(token, expected);
        }
        next++;
        return token;
    }

    private static InvalidExpressionException unexpected(Token found, String expected) {
        return new InvalidExpressionException("found " + found.describe() + " where " + expected + " was expected");
    }
}
