import {
  create,
  createRegistry,
  type DescFile,
  type DescService,
  type MessageInitShape,
  toBinary,
} from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import {
  grpcServiceDefinition,
  ServerReflection,
  type ServerReflectionRequest,
  type ServerReflectionResponse,
  ServerReflectionResponseSchema,
} from "#proto";
import { withThrowingFieldLimit } from "./field-limit.ts";
import type { ServiceServer } from "./guarded-server.ts";

type Reply = NonNullable<MessageInitShape<typeof ServerReflectionResponseSchema>["messageResponse"]>;
type Stream = ServerDuplexStream<ServerReflectionRequest, ServerReflectionResponse>;

/** Adds gRPC server reflection. It needs no authentication, because it returns only the public schema. */
export function addReflectionService(server: ServiceServer, services: readonly DescService[]): void {
  const description = new Description([...services, ServerReflection]);
  const serverReflectionInfo = (call: Stream): void => {
    call.on("data", (request: ServerReflectionRequest) => {
      const messageResponse = description.respond(request.messageRequest);
      const response = { validHost: request.host, originalRequest: request, messageResponse };
      if (call.write(create(ServerReflectionResponseSchema, response))) return;
      // Read the next request only after this response is written.
      call.pause();
      call.once("drain", () => call.resume());
    });
    call.once("end", () => call.end());
  };
  const method = withThrowingFieldLimit(grpcServiceDefinition(ServerReflection).serverReflectionInfo);
  server.addService({ serverReflectionInfo: method }, { serverReflectionInfo });
  // Older tools know this service only as v1alpha.
  const path = method.path.replace(".v1.", ".v1alpha.");
  server.addService({ serverReflectionInfo: { ...method, path } }, { serverReflectionInfo });
}

/** The reflection data of a set of services. */
class Description {
  readonly #services: readonly DescService[];
  readonly #files: ReadonlyMap<string, DescFile>;
  readonly #types: ReturnType<typeof createRegistry>;

  constructor(services: readonly DescService[]) {
    this.#services = services;
    const files = new Set<DescFile>();
    for (const { file } of services) addWithImports(file, files);
    this.#files = new Map([...files].map((file) => [file.proto.name, file]));
    this.#types = createRegistry(...files);
  }

  respond({ case: kind, value }: ServerReflectionRequest["messageRequest"]): Reply {
    switch (kind) {
      case "listServices": {
        const service = this.#services.map(({ typeName: name }) => ({ name }));
        return { case: "listServicesResponse", value: { service } };
      }
      case "fileByFilename":
        return responseWith(this.#files.get(value), value);
      case "fileContainingSymbol":
        // A method or field is found through the file of its service or message.
        return responseWith(
          (this.#types.get(value) ?? this.#types.get(value.replace(/\.[^.]*$/, "")))?.file,
          value,
        );
      case undefined:
        return failure(status.UNIMPLEMENTED, "this kind of reflection request is not supported");
    }
  }
}

function responseWith(file: DescFile | undefined, name: string): Reply {
  if (file === undefined) return failure(status.NOT_FOUND, `${name} was not found`);
  const files = new Set<DescFile>();
  addWithImports(file, files);
  const fileDescriptorProto = [...files].map(({ proto }) => toBinary(FileDescriptorProtoSchema, proto));
  return { case: "fileDescriptorResponse", value: { fileDescriptorProto } };
}

function failure(errorCode: number, errorMessage: string): Reply {
  return { case: "errorResponse", value: { errorCode, errorMessage } };
}

function addWithImports(file: DescFile, files: Set<DescFile>): void {
  files.add(file);
  for (const each of file.dependencies) if (!files.has(each)) addWithImports(each, files);
}
