package io.ringmq.console.api;

import java.util.List;

/**
 * A request of the API, as the OpenAPI description shows it.
 *
 * @param path the path below /api/v1/
 */
record ApiOperation(String method, String path, String summary, List<Parameter> parameters, ResponseType<?> response) {
    /** Creates an operation whose parameters are declared as for {@link Parameter#parseAll}. */
    ApiOperation(String method, String path, String summary, String parameters, ResponseType<?> response) {
        this(method, path, summary, Parameter.parseAll(parameters), response);
    }

    /** Returns a name such as {@code GET topics} or {@code POST send}. */
    String shortName() {
        return method + " " + path.replaceFirst("^actions/", "");
    }

    List<String> parameterNames() {
        return parameters.stream().map(Parameter::name).toList();
    }
}
